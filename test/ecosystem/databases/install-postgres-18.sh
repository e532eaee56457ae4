#!/bin/sh
# Installs PostgreSQL 18 from conda-forge in the given directory, and beside it the pgBackRest of Debian 13, because older ones cannot read
# its files. pgBackRest gets its own copy of the libraries, so the system is left unchanged.
set -eu
prefix=$1
[ -x "$prefix/bin/postgres" ] || micromamba create -q -y -p "$prefix" -c conda-forge postgresql=18
[ ! -x "$prefix/bin/pgbackrest" ] || exit 0

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
cd "$work"
mkdir -p lists/partial parts
touch status
echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian trixie main' >sources.list
private_apt() {
  apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o "Dir::Etc::SourceParts=$work/parts" \
    -o "Dir::State::Lists=$work/lists" -o "Dir::State::Status=$work/status" -o "Dir::Cache=$work" "$@"
}
private_apt update
private_apt download pgbackrest $(private_apt install --simulate --no-install-recommends pgbackrest | awk '$1 == "Inst" && $2 ~ /^z?lib/ { print $2 }')
for package in *.deb; do dpkg-deb --extract "$package" "$prefix/pgbackrest"; done

libraries=$(echo "$prefix"/pgbackrest/usr/lib/*-linux-gnu)
# pgBackRest starts its workers under its own name.
cat >"$prefix/bin/pgbackrest" <<END
#!/bin/sh
exec $(echo "$libraries"/ld-linux-*) --library-path $libraries --argv0 "\$0" $prefix/pgbackrest/usr/bin/pgbackrest "\$@"
END
chmod 755 "$prefix/bin/pgbackrest"
