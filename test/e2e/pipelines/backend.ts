import { createServer, Server } from 'node:http';
import { text } from 'node:stream/consumers';

/** Serves one Terraform state, with its lock at `/lock`, on a free port of the loopback. */
export function startBackend(): Server {
  let [state, lock] = ['', ''];
  const answer = (request: string, body: string): readonly [status: number, body: string] => {
    if (request === 'GET /state') return [state === '' ? 404 : 200, state];
    if (request === 'POST /state/lock' && lock !== '') return [409, lock];
    if (request === 'POST /state') state = body;
    else lock = request === 'POST /state/lock' ? body : '';
    return [200, ''];
  };
  return createServer((request, response) => {
    void text(request).then((sent) => {
      const [status, body] = answer(`${request.method} ${request.url?.split('?')[0]}`, sent);
      response.writeHead(status).end(body);
    });
  }).listen(0, '127.0.0.1');
}
