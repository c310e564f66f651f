#!/bin/sh
# A node with a child process. After init, it writes both process IDs to the
# file named by its argument.
read -r _
sleep 1000 &
echo "$$ $!" >"$1"
wait
