import { Construct } from 'constructs';
import { HostGroupProps } from './host-group';
import { VerificationCluster } from './model/product/backup';
import { ISavable } from './savable';

/** Creates the temporary cluster of `backup verify` for one product. */
export interface VerificationFactory {
  /** The names by which a synthesised stack asks for this factory. */
  readonly classes: VerificationCluster['classes'];
  /** @param series the release series of the saved cluster */
  readonly create: (scope: Construct, id: string, props: HostGroupProps, series: string) => ISavable;
}
