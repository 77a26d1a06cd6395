# shellcheck shell=bash
# Searches one container's log. Without a container, it only checks the pattern.
#
# Each stream of the container is reported on the same stream of this script, in lines of three kinds:
#   =TIME TEXT    one of the newest matches
#   #COUNT OLDER  the number of entries read, and how many of them precede the period
#   anything else is an error message
set -o pipefail
pattern=$1 case_option=$2 container=$3 depth=$4 since=$5 until=$6 limit=$7
export LC_ALL=C

confined() {
  local as_nobody=()
  [ "$EUID" != 0 ] || as_nobody=(setpriv --reuid=65534 --regid=65534 --clear-groups)
  prlimit --as=268435456 --core=0 "${as_nobody[@]}" "$@"
}

# Prints the time and the text of each entry on two lines, so that the pattern's anchors apply to the text.
select_period() {
  confined awk -v since="$since" -v until="$until" '
    function unix_time(text, zone,    year, month, days, offset) {
      year = substr(text, 1, 4); month = substr(text, 6, 2) - 3
      if (month < 0) { month += 12; year-- }
      days = year * 365 + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * month + 2) / 5)
      days += substr(text, 9, 2) - 719469
      offset = (substr(zone, 2, 2) * 60 + substr(zone, 5, 2)) * (zone ~ /^-/ ? -1 : 1)
      return ((days * 24 + substr(text, 12, 2)) * 60 + substr(text, 15, 2) - offset) * 60
    }
    !/^[0-9][0-9][0-9][0-9]-/ { if ($0 != "") message = substr($0, 1, 300); next }
    {
      count++; space = index($0, " "); stamp = substr($0, 1, space - 1)
      # Docker stores a long line as several entries, each of which begins with the time.
      if (length($0) > 16384) { again = stamp " "; gsub(/[.+]/, "[&]", again); count += gsub(again, "") - 1; $0 = stamp " " $0 }
      if (substr(stamp, 1, 16) != minute) { minute = substr(stamp, 1, 16); start = unix_time(minute, substr(stamp, 30)) }
      time = start + substr(stamp, 18, 12)
      if (time < since + 0) older++
      else if (time <= until + 0) print stamp "\n" substr($0, space + 1, length($0) - space - (substr($0, length($0)) == "\r"))
    }
    END { printf "#%d %d\n%s", count, older, (message == "" ? "" : " " message "\n") > "/dev/stderr" }'
}

# Removes colours and links, and replaces the bytes that are not UTF-8, so that a pattern applies to the text as it is shown.
as_shown() {
  # shellcheck disable=SC2016
  confined perl -pe '
    BEGIN { $more = qr/[\x80-\xbf]/ }
    s/\e\[[0-9;:?]*[A-Za-z]|\e\][^\a\e\n]*(?:\a|\e\\)//g;
    next unless /[\x80-\xff]/;
    s/(?: [\xc2-\xdf] | \xe0[\xa0-\xbf] | [\xe1-\xec\xee\xef]$more | \xed[\x80-\x9f]
        | (?:\xf0[\x90-\xbf] | [\xf1-\xf3]$more | \xf4[\x80-\x8f])$more ) $more (*SKIP)(*FAIL)
      | [\x80-\xff]/\xef\xbf\xbd/gox'
}

find_matches() {
  LC_ALL=C.UTF-8 confined grep --text --line-number --before-context=1 --perl-regexp "$case_option" -e "$pattern" \
    || [ $? = 1 ]
}

keep_newest() {
  confined awk -v limit="$limit" '
    match($0, /^[0-9]+/) {
      text = substr($0, RLENGTH + 2, 2000) (length($0) > RLENGTH + 2001 ? "…" : "")
      if (substr($0, RLENGTH, 1) % 2) stamp = text
      else if (substr($0, RLENGTH + 1, 1) == ":") kept[count++ % limit] = stamp " " text
    }
    END { for (i = (count > limit ? count - limit : 0); i < count; i++) print "=" kept[i % limit] }'
}

search() { { select_period | as_shown | find_matches | keep_newest; } 2>&1; }

if [ -z "$container" ]; then
  find_matches < /dev/null
else
  { docker logs --timestamps --tail "$depth" "$container" 2>&1 >&3 | search >&2 3>&-; } 3>&1 | search
fi
