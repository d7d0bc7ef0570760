import { Argument, Command, Option } from 'commander';
import { withChoices } from '../../lib/command/usage';

function parsed(...words: string[]): unknown[] {
  const command = new Command()
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
    .addArgument(withChoices(new Argument('[ACTION]'), ['list', 'now']).default('list'))
    .addOption(withChoices(new Option('--platform <NAME>'), ['docker', 'ssh']))
    .action(() => undefined)
    .parse(words, { from: 'user' });
  return [command.processedArgs[0], command.opts()['platform']] as unknown[];
}

describe('a choice on the command line', () => {
  it('may be written in any letter case', () => {
    expect(parsed('Now', '--platform', 'SSH')).toEqual(['now', 'ssh']);
    expect(parsed()).toEqual(['list', undefined]);
  });

  it('must still be one of the choices', () => {
    expect(() => parsed('--platform', 'aws')).toThrow('Allowed choices are docker, ssh');
  });
});
