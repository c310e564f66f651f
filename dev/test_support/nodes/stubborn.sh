#!/bin/sh
# A node that only SIGKILL can stop. After init, it writes its process ID to the
# file named by its argument and stops reading input.
trap '' HUP INT TERM
read -r _
echo $$ >"$1"
while :; do sleep 1000; done
