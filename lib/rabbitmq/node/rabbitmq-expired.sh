#!/bin/bash
# Exits 0 if the certificate $1, `node` or `server`, or one of its issuers has expired.
set -eu

file=/etc/rabbitmq/tls/$1.pem authority=/etc/rabbitmq/tls/$1-authority.pem
[[ -e $file ]]
[[ -e $authority ]] || authority=$file
# 10 is X509_V_ERR_CERT_HAS_EXPIRED.
[[ $(openssl verify -partial_chain -trusted "$authority" -untrusted "$file" "$file" 2>&1) == *'error 10 at '* ]]
