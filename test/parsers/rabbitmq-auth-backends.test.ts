// Synth accepts exactly those `auth_backends` with which a real broker lets a declared user in.
import { renderEnabledPlugins } from '../../lib/rabbitmq/service/plugins';
import { AUTH_BACKEND_CASES, PLUGINS } from '../rabbitmq/config/auth-backend-cases';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

/** Reads the files as a boot does, and applies the two entries that choose the backends. */
const APPLY = `fun(Folder) ->
  Context = #{plugins_path => rabbit_plugins:plugins_dir(), os_type => os:type()},
  Config = rabbit_prelaunch_conf:generate_config_from_cuttlefish_files(
    Context, [Folder ++ "/rabbitmq.conf"], Folder ++ "/advanced.config"),
  [application:set_env(App, Key, proplists:get_value(Key, proplists:get_value(App, Config, []), Default))
    || {App, Key, Default} <- [{rabbit, auth_backends, [rabbit_auth_backend_internal]},
      {rabbitmq_auth_backend_cache, cached_backend, rabbit_auth_backend_internal}]],
  ""
end`;

let broker: Broker;

beforeAll(async () => {
  broker = await Broker.start('solo', {
    '/etc/rabbitmq/enabled_plugins': renderEnabledPlugins(['rabbitmq_management', ...PLUGINS]),
    '/etc/rabbitmq/rabbitmq.conf': `default_user = ${ADMINISTRATOR.name}\ndefault_pass = ${ADMINISTRATOR.password}
auth_cache.cache_ttl = 0\n`,
  });
});
afterAll(() => broker.remove());

it.each(AUTH_BACKEND_CASES)(
  '%j lets the user log in: %s',
  async ({ extraLines = [], advanced = {} }, logsIn) => {
    const terms = Object.entries(advanced).flatMap(([name, term]) =>
      typeof term === 'string' ? `{${name}, [${term}]}` : [],
    );
    await broker.evaluate(APPLY, {
      'rabbitmq.conf': ['heartbeat = 60', ...extraLines, ''].join('\n'),
      'advanced.config': `[${terms.join(',')}].\n`,
    });
    expect((await broker.api('GET', 'whoami')).status === 200).toBe(logsIn);
  },
);
