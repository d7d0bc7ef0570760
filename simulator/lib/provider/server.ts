import {
  Server,
  ServerCredentials,
  ServiceDefinition,
  UntypedServiceImplementation,
  handleUnaryCall,
  loadPackageDefinition,
} from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/load';
import { ProviderService } from './service';

const LARGEST_MESSAGE = 64 * 1024 * 1024;
const OPTIONS = {
  'grpc.max_receive_message_length': LARGEST_MESSAGE,
  'grpc.max_send_message_length': LARGEST_MESSAGE,
};

/** A listening gRPC server. */
export interface Listener {
  stop(): void;
}

/** Loads the definition of the gRPC service that Terraform calls from `plugin.proto`. */
export function providerDefinition(): ServiceDefinition {
  const definition = loadSync(join(ROOT, 'simulator/lib/provider/plugin.proto'), {
    keepCase: true,
    longs: Number,
    defaults: true,
    oneofs: true,
  });
  const { tfplugin5 } = loadPackageDefinition(definition) as unknown as {
    tfplugin5: { Provider: { service: ServiceDefinition } };
  };
  return tfplugin5.Provider.service;
}

/**
 * Serves the plugin protocol on a Unix socket. Terraform normally starts one process per provider block, e.g.
 * one per region. Here it opens one connection per block instead, so each connection gets its own service.
 */
export async function listen(connected: () => ProviderService, socket: string): Promise<Listener> {
  const definition = providerDefinition();
  const servers = new Map<Socket, Server>();
  const listener = createServer((connection) => {
    const server = new Server(OPTIONS);
    server.addService(definition, handlers(connected()));
    server.createConnectionInjector(ServerCredentials.createInsecure()).injectConnection(connection);
    servers.set(connection, server);
    connection.once('close', () => servers.delete(connection));
  });
  await new Promise<void>((resolve, reject) => {
    listener.once('error', reject);
    listener.listen(socket, resolve);
  });
  return {
    stop: () => {
      listener.close();
      for (const server of servers.values()) server.forceShutdown();
    },
  };
}

function handlers(service: ProviderService): UntypedServiceImplementation {
  const methods = Object.entries(service.methods());
  return Object.fromEntries(methods.map(([name, method]) => [name, handler(method)]));
}

function handler(method: (request: never) => Promise<object>): handleUnaryCall<object, object> {
  return (call, callback) => {
    method(call.request as never).then(
      (answer) => {
        callback(null, answer);
      },
      (error: unknown) => {
        callback(error instanceof Error ? error : new Error(String(error)));
      },
    );
  };
}
