#!/usr/bin/env bash
# Rewrites zone-abbreviations.tsv from this machine's tzdata. Needs zdump.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
source=/usr/share/zoneinfo/tzdata.zi
{
  echo "# From the IANA time zone database, $(sed -n '1s/^# //p' $source) (public domain), by sql/runtime/src/build/zone-abbreviations.sh."
  echo "# A zone, then OFFSET=NAME, with @DAY where the offset had another name before. No name means digits."
  awk '$1 == "Z" { print $2 } $1 == "L" { print $3 }' $source | LC_ALL=C sort | xargs zdump -i -c 1,2040 | awk -F'\t' '
    function flush() { if (names != "") print zone names }
    /^TZ=/ { flush(); zone = substr($0, 5, length($0) - 5); names = ""; split("", known); next }
    NF >= 3 {
      offset = $3; name = $4; gsub(/"/, "", name)
      if (offset == "-00") { offset = "+00"; name = "-00" }
      seen = offset in known
      if (name != known[offset]) names = names "\t" offset "=" name (seen ? "@" $1 : "")
      known[offset] = name
    }
    END { flush() }'
} >../main/resources/io/halcyon/sql/text/zone-abbreviations.tsv
