import { LogFormat } from '../../core/model/hosts/log-format';

/** Every value is a string, because HAProxy writes `-` or a leading `+` for some numbers. */
const CONNECTION_FIELDS = {
  time: '%[date,utime(%Y-%m-%dT%H:%M:%SZ)]',
  client: '%ci:%cp',
  listener: '%f',
  server: '%s',
  milliseconds: '%Tt',
  bytes_in: '%U',
  bytes_out: '%B',
  termination: '%ts',
};
/** A line has at most 1024 bytes. */
const REQUEST_FIELDS = {
  status: '%ST',
  method: '%[capture.req.method,json(utf8s)]',
  uri: '%[capture.req.uri,bytes(0,256),json(utf8s)]',
};

/** Renders the line that chooses how a section logs its traffic. */
export function trafficLogLine(mode: 'tcp' | 'http', format: LogFormat | undefined): string {
  if (format !== 'json') return `option ${mode}log`;
  return `log-format '${JSON.stringify({ ...CONNECTION_FIELDS, ...(mode === 'http' ? REQUEST_FIELDS : {}) })}'`;
}
