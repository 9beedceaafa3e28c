# Ends when the node may stop, after $1 seconds, or once /tmp/stop-now exists.
failures=0
while [ "$SECONDS" -lt "$1" ] && [ "$failures" -lt 3 ] && [ ! -e /tmp/stop-now ]; do
  status=
  {
    printf 'POST /prepare-stop HTTP/1.0\r\nHalcyon-Action: 1\r\n\r\n' >&3
    read -r -t 10 _ status _ <&3
  } 3<>/dev/tcp/127.0.0.1/7481
  case $status in
    503) failures=0 ;;
    # Granted, or a release that cannot tell.
    200 | 404 | 405) break ;;
    *) ((failures += 1)) ;;
  esac
  # A random pause separates the requests of nodes that were deleted together.
  sleep "1.$RANDOM"
done
exit 0
