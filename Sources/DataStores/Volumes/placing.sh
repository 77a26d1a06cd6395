# shellcheck shell=sh
# Puts a restored file into its volume, in a private mount namespace. Symlinks are never followed, because containers
# can redirect them at any time. A file cannot simply be renamed into a volume with a quota, so it is copied in
# completely before the existing file is moved aside.
made=$1 into=$3 directory=$4 last=$5 place=/run/trivet/restored
mkdir -p -m 700 "$place" && mount --bind "$2" "$place" && mount -o remount,bind,nosymfollow "$place" || exit 1
cd "$place/$directory" || exit 84
[ ! -e "./$into" ] && [ ! -L "./$into" ] || exit 85
trap 'rm -rf "./.$into"' EXIT
cp -aT "$made" "./.$into" || exit 1
[ -n "$directory" ] || { mv -nT "./.$into" "./$into"; exit; }
if [ -e "./$last" ] || [ -L "./$last" ]; then mv -T "./$last" "./$into" || exit 1; fi
mv -T "./.$into" "./$last" || { mv -T "./$into" "./$last"; exit 1; }
