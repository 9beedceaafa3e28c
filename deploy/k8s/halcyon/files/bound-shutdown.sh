# Runs the command that follows $1, and kills it if it is still running $1 seconds after SIGTERM.
stopping=
trap stopping=1 TERM
"${@:2}" &
server=$!
# SIGTERM interrupts the wait.
[ -n "$stopping" ] || wait "$server"
if kill -TERM "$server" 2>/dev/null; then
  SECONDS=0
  while kill -0 "$server" 2>/dev/null && [ "$SECONDS" -lt "$1" ]; do sleep 0.1; done
  kill -KILL "$server" 2>/dev/null
fi
wait "$server"
