# Numbered steps that show their progress on one line and write their output to a log. Source jobs.sh first.
# shellcheck shell=bash

# begin_steps COUNT LOG: sets the total number of steps and empties the log.
begin_steps() {
  step_count=$1 step_number=0 step_log=$2
  : > "$step_log"
}

# step TITLE COMMAND…: runs the command. If it fails, prints the end of its output and the path of the log.
step() {
  local title="[$((++step_number))/$step_count] $1" began=$SECONDS status=0 job=step first_line
  printf '\n== %s\n\n' "$title" >> "$step_log"
  first_line=$(wc -l < "$step_log")
  set -m
  "${@:2}" >> "$step_log" 2>&1 < /dev/null &
  job_ids[$job]=$!
  set +m
  show_progress "$title" "$began" "${job_ids[$job]}"
  wait "${job_ids[$job]}" || status=$?
  unset "job_ids[$job]"
  if [ "$status" = 0 ]; then
    echo "$title: done in $((SECONDS - began)) s"
    return 0
  fi
  tail -n "+$first_line" "$step_log" | tail -n 20 >&2
  echo "$title: failed with exit code $status. The full output is in $step_log." >&2
  return 1
}

# show_progress TITLE BEGAN PROCESS: shows the log's last line until the process ends.
# A terminal gets one line that is redrawn. A file or a pipe gets a new line every minute.
show_progress() {
  local width line reported=$2
  width=$(tput cols 2> /dev/null || echo 80)
  while kill -0 "$3" 2> /dev/null; do
    line="$1 ($((SECONDS - $2)) s) $(tail -n 1 "$step_log" | tr -d '[:cntrl:]')"
    if [ -t 1 ]; then
      printf '\r\e[K%s' "${line:0:width-1}"
    elif ((SECONDS - reported >= 60)); then
      echo "${line:0:120}"
      reported=$SECONDS
    fi
    sleep 0.5
  done
  [ ! -t 1 ] || printf '\r\e[K'
}
