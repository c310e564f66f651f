/** The smallest possible program, as a baseline for Deno's startup time. */
console.log("hello");
