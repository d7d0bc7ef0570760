#!/bin/sh
# Exits 0 when the certificate of each listener is valid now and names the host that clients connect to.
# Otherwise prints one sentence on standard error. Reads the certificates itself: the image has no openssl.
# $1: folder below which the files lie
set -eu

folder=${1:-}/etc/haproxy/tls

# Prints the bytes of the first certificate in file $1, as decimal numbers.
bytes_of() {
  awk '/^-----END CERTIFICATE/ { exit } inside { print } /-----BEGIN CERTIFICATE/ { inside = 1 }' "$1" |
    base64 -d -i 2>/dev/null | od -An -v -t u1
}

# Prints what is wrong with the certificate on standard input for host $1. See RFC 5280, section 4.1.
fault_for() {
  LC_ALL=C awk -v host="$1" -v now="$(date -u +%Y%m%d%H%M%S)" '
    # Returns where the content of the element at position p begins. Sets "size" to its length.
    function content(p,   n) {
      size = byte[p + 1]
      p += 2
      if (size < 128) return p
      n = size - 128
      for (size = 0; n > 0; n--) size = size * 256 + byte[p++]
      return p
    }
    function after(p) { p = content(p); return p + size }
    function text(p, format,   i, result) {
      p = content(p)
      for (i = 0; i < size && p + i <= count; i++) result = result sprintf(format, byte[p + i])
      return result
    }
    function time(p,   t) {
      t = text(p, "%c")
      if (byte[p] == 23) t = (t < "50" ? "20" : "19") t
      return substr(t, 1, 14)
    }
    function day(t) { return substr(t, 1, 4) "-" substr(t, 5, 2) "-" substr(t, 7, 2) " " substr(t, 9, 2) ":" substr(t, 11, 2) " UTC" }
    # Notes the DNS names (tag 130) and IPv4 addresses (tag 135) in the list at position p.
    function alternatives(p,   end, name) {
      end = after(p)
      for (p = content(p); p < end && p < count; p = after(p)) {
        if (byte[p] == 130) name = tolower(text(p, "%c"))
        else if (byte[p] == 135 && byte[p + 1] == 4) name = substr(text(p, ".%d"), 2)
        else continue
        if ((byte[p] == 135) == (host ~ /^[0-9.]+$/) && (name == host || name == wildcard)) named = 1
        gsub(/[^!-~]/, "?", name)
        names = names ", " name
      }
    }
    { for (i = 1; i <= NF; i++) byte[++count] = $i + 0 }
    END {
      if (byte[1] != 48 || after(1) != count + 1) { print "cannot be read: give it as PEM"; exit }
      wildcard = host = tolower(host)
      sub(/^[^.]*/, "*", wildcard)
      end = after(content(1))
      p = content(content(1))
      if (byte[p] == 160) p = after(p)
      # The times follow serial number, algorithm and issuer.
      p = after(after(after(p)))
      from = time(content(p))
      to = time(after(content(p)))
      while (p < end && p < count && byte[p] != 163) p = after(p)
      for (p = content(content(p)); p < end && p < count; p = after(p)) {
        if (text(content(p), ".%d") != ".85.29.17") continue
        value = after(content(p))
        alternatives(content(byte[value] == 1 ? after(value) : value))
      }
      if (to < now "") print "expired on " day(to) ": renew it"
      else if (from > now "") print "is not valid before " day(from) ": deploy it then"
      else if (!named) print "must name " host ", got " (names == "" ? "no alternative name" : substr(names, 3)) ": use another certificate, or set tls.serverName"
    }
  '
}

while read -r listener host; do
  fault=$(bytes_of "$folder/$listener.pem" | fault_for "$host")
  if [ -n "$fault" ]; then
    printf 'the certificate of listener %s %s\n' "$listener" "$fault" >&2
    exit 1
  fi
done <"$folder/names"
