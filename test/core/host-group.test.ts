import { App, Lazy, TerraformLocal, TerraformStack, Testing } from 'cdktf';
import { Construct } from 'constructs';
import { Connections, HostAlias, HostGroupProps, IPlatform, ValidationError } from '../../lib';
import { recordCreation } from '../../lib/core/model/error-report';
import { GroupSpec, HostGroup } from '../../lib/extend';

/** Stores the spec function of a group, and has three addresses. */
class Platform implements IPlatform {
  public spec: () => unknown = () => undefined;

  public reserveAddresses({ count }: { readonly count: number }): readonly string[] {
    return ['10.0.0.1', '10.0.0.2', '10.0.0.3'].slice(0, count);
  }

  public reserveFloatingAddress(): never {
    throw new Error('no group here has one');
  }

  public place(spec: () => unknown): ReturnType<IPlatform['place']> {
    this.spec = spec;
    return { ready: { fqn: 'serves' }, connections: new Connections([]) };
  }
}

class Product extends HostGroup {
  public readonly hosts: readonly HostAlias[];
  public targets: readonly string[] = [];
  private seconds = 1;

  public constructor(props: HostGroupProps, count = 2) {
    super(new TerraformStack(Testing.app(), 'stack'), 'cache', props);
    this.hosts = this.reserveHosts({ count, kinds: ['cache'] });
    this.place();
  }

  public wait(seconds: number): void {
    this.seconds = seconds;
    this.specChanged();
  }

  protected override specInputs(): unknown {
    return [...this.targets];
  }

  protected groupSpec(): GroupSpec {
    if (this.seconds < 1) throw new ValidationError(this, 'seconds must be 1 or more');
    return { name: this.hostGroupName, hosts: [], readyTimeoutSeconds: this.seconds };
  }
}

describe('a group of hosts', () => {
  it('numbers its hosts after its name, or after its construct id', () => {
    const platform = new Platform();
    expect(new Product({ platform }).hosts).toEqual([
      { name: 'cache-1', address: '10.0.0.1' },
      { name: 'cache-2', address: '10.0.0.2' },
    ]);
    expect(new Product({ platform, name: 'blue' }, 1).hosts).toEqual([
      { name: 'blue-1', address: '10.0.0.1' },
    ]);
  });

  it('rejects a platform that reserves too few addresses', () => {
    expect(() => new Product({ platform: new Platform() }, 4)).toThrow('must reserve 4 addresses, got 3');
  });

  it('rejects a value that is not a platform, even if a subclass lists no options', () => {
    const platform = [new Platform(), new Platform()] as unknown as IPlatform;
    expect(() => new Product({ platform })).toThrow(
      'stack/cache: platform must be a platform, e.g. a DockerPlatform or an EcsPlatform, got a list',
    );
  });

  it('throws validation errors at synth without the frames of cdktf, and other errors with them', () => {
    const traceOf = (produce: (product: Product, platform: Platform) => unknown): string | undefined => {
      const platform = new Platform();
      const product = new Product({ platform });
      new TerraformLocal(product, 'spec', Lazy.anyValue({ produce: () => produce(product, platform) }));
      try {
        App.of(product).synth();
      } catch (error) {
        return (error as Error).stack;
      }
      return undefined;
    };
    (function inAnotherApp() {
      recordCreation(new Construct(new TerraformStack(Testing.app(), 'stack'), 'cache'));
    })();
    const broken = traceOf((product, platform) => {
      product.wait(0);
      return platform.spec();
    });
    expect(broken).toMatch(
      /^ValidationError: stack\/cache: seconds must be 1 or more\n +at .*host-group\.test/,
    );
    expect(broken).not.toMatch(/node_modules\/cdktf|inAnotherApp/);
    expect(traceOf((_, platform) => platform.reserveFloatingAddress())).toMatch(
      /has one[^]*node_modules\/cdktf/,
    );
  });

  it('gives its platform the same spec until the group or its inputs change', () => {
    const platform = new Platform();
    const product = new Product({ platform });
    const first = platform.spec();
    expect(platform.spec()).toBe(first);
    product.wait(9);
    const second = platform.spec();
    expect(second).toMatchObject({ readyTimeoutSeconds: 9 });
    product.targets = ['another'];
    expect(platform.spec()).not.toBe(second);
  });

  it('reports an invalid later change at synth', () => {
    const product = new Product({ platform: new Platform() });
    expect(product.node.validate()).toEqual([]);
    product.wait(0);
    expect(product.node.validate()).toEqual([expect.stringContaining('seconds must be 1 or more')]);
  });
});
