#!/usr/bin/env python3
# rocketmq-certificate ACTION
# Gives the proxy in this container its certificate. RocketMQ itself takes any pair, even one that ends all TLS.
#   check FOLDER   exits 0 when the pair of a delivery may be served; FOLDER has the delivery's files
#   start          exits 0 when the proxy may start with its pair
#   reload         installs the pair, and waits until both ports show the certificate
import contextlib, json, os, re, shutil, socket, ssl, subprocess, sys, time

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

Trouble, text_of = remoting.Trouble, remoting.text_of
GIVEN, NAME = '/etc/rocketmq/tls.crt', '/etc/rocketmq/tls.name'
SERVED, SERVED_KEY, SETTINGS = '/run/rocketmq/tls.crt', '/run/rocketmq/tls.key', '/run/rocketmq/proxy.json'
# The last certificate that was installed. It outlives the container.
ACCEPTED = '/var/lib/rocketmq/tls.crt'

def openssl(problem, text, *words):
  done = subprocess.run(('openssl',) + words, input=text.encode(), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
  if done.returncode:
    raise Trouble(problem)
  return done.stdout.decode()

def chain_in(path):
  """Lists the certificates in a file, the server's own first."""
  if not os.path.exists(path):
    return []
  with open(path, errors='replace') as file:
    return re.findall('-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----', file.read(), re.DOTALL)

def key_in(root=''):
  """Returns the path of the declared key. The name of a fetched key changes with its version."""
  return root + re.search(remoting.SECRETS + r'proxy-tls-key\S*', text_of(root + '/etc/brokers/manifest')).group()

def checked(chain, key_path, is_new):
  """Returns the key in the only form that Java reads. A certificate in service may expire without stopping the proxy."""
  unreadable = 'tls.certificate cannot be read: give certificates as PEM'
  told = [openssl(unreadable, each, 'x509', '-noout', '-dates', '-pubkey') for each in chain or ['']][0]
  unreadable = 'tls.key cannot be read: give a private key as PEM, without a passphrase'
  key = openssl(unreadable, '', 'pkcs8', '-topk8', '-nocrypt', '-passin', 'pass:', '-in', key_path)
  if openssl(unreadable, key, 'pkey', '-pubout') not in told:
    raise Trouble('tls.key does not fit tls.certificate: give the key of the first certificate')
  begin, end = (re.search(name + '=(.*)', told).group(1) for name in ('notBefore', 'notAfter'))
  if is_new and ssl.cert_time_to_seconds(end) < time.time():
    raise Trouble('tls.certificate expired on %s: give a new one' % end)
  if is_new and ssl.cert_time_to_seconds(begin) > time.time():
    raise Trouble('tls.certificate is not valid before %s: deploy it then' % begin)
  return key

def check_name(chain, path):
  """Looks for tls.serverName, which is in the file at `path` if the option is set."""
  if not os.path.exists(path):
    return
  name = text_of(path).strip()
  by, kind = ('-checkip', 'IP Address:') if re.fullmatch('[0-9.]+', name) else ('-checkhost', 'DNS:')
  problem = 'tls.certificate must name %s: correct tls.serverName or the certificate' % name
  told = openssl(problem, chain[0], 'x509', '-noout', '-ext', 'subjectAltName', by, name)
  # Without alternative names OpenSSL takes the common name, which most clients ignore.
  if ' does match ' not in told or kind not in told:
    raise Trouble(problem)

def write(path, text):
  with open(os.open(path + '.new', os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), 'w') as file:
    file.write(text)
  shutil.chown(path + '.new', 'rocketmq', 'rocketmq')
  os.replace(path + '.new', path)

def record(chain):
  # A proxy must also start on a full disk.
  with contextlib.suppress(OSError):
    write(ACCEPTED, '\n'.join(chain))

def check(folder):
  # The secrets of a delivery lie beside its scripts.
  delivery = os.path.abspath(__file__).rsplit('/opt/', 1)[0]
  chain = chain_in(folder + GIVEN)
  is_new = chain != chain_in(SERVED)
  watches = os.path.exists(SETTINGS) and json.loads(text_of(SETTINGS)).get('tlsCertWatchIntervalMs') == 1000
  # An ECS machine starts its first proxy without this script, so that nothing has checked the served pair.
  is_unchecked = watches and not os.path.exists(ACCEPTED)
  checked(chain, key_in(delivery), is_new or is_unchecked)
  check_name(chain, folder + NAME)
  if is_unchecked and not is_new:
    record(chain)
  # A proxy that started without a pair, or from an earlier release, looks at its files too rarely.
  # The roll-out restarts it for this note.
  if is_new and os.path.exists(SETTINGS) and not watches:
    with open('/run/brokers/unapplied', 'a') as file:
      file.write('restart %s\n' % GIVEN)

def start():
  chain, accepted = chain_in(GIVEN), chain_in(ACCEPTED)
  # A proxy that has run without this script has a password on its disk, but no record of its certificate.
  is_new = chain != accepted if accepted else not os.path.exists(remoting.OWN_PASSWORD)
  checked(chain, key_in(), is_new)
  if is_new:
    check_name(chain, NAME)
  record(chain)

def reload():
  chain, settings = chain_in(GIVEN), json.loads(text_of(SETTINGS))
  # A proxy reloads only when both files change. This line changes them, even for a renewal with the same key.
  stamp = '\n# %f\n' % time.time()
  write(SERVED_KEY, checked(chain, key_in(), False) + stamp)
  write(SERVED, '\n'.join(chain) + stamp)
  record(chain)
  wanted = ssl.PEM_cert_to_DER_cert(chain[0])
  context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
  context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
  context.set_alpn_protocols(['h2'])
  def shows(port):
    with context.wrap_socket(socket.create_connection(('127.0.0.1', port), 10)) as connection:
      return connection.getpeercert(True) == wanted
  for port in (settings['grpcServerPort'], settings['remotingListenPort']):
    remoting.until(120, 'port %d shows the new certificate' % port, lambda: shows(port))

remoting.main(lambda: {'check': check, 'start': start, 'reload': reload}[sys.argv[1]](*sys.argv[2:]))
