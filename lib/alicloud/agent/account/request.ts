/** What a stack needs from a cloud account. Values that only Terraform knows are left out. */

export interface WantedDisk {
  readonly category?: string;
  readonly size?: number;
  readonly performanceLevel?: string;
}

export interface WantedMachine {
  readonly name: string;
  readonly zone: string;
  readonly type?: string;
  readonly image?: string;
  readonly payment: 'pay-as-you-go' | 'subscription' | 'spot';
  readonly systemDisk: WantedDisk;
  readonly dataDisk?: WantedDisk;
}

/** The bucket that a deploy uploads to. */
export interface WantedBucket {
  /** @default the deploy creates it */
  readonly name?: string;
  readonly region: string;
  readonly endpoint?: string;
  /** Names of the images that are built for it. */
  readonly images: readonly string[];
}

/** What one platform needs. */
export interface AccountRequest {
  readonly stack: string;
  /** The machines' tags. Users can replace `stack`. @default only Terraform knows them */
  readonly tags?: Readonly<Record<string, string>>;
  readonly region: string;
  /** Alias of the platform's provider. @default the provider has none */
  readonly provider?: string;
  /** Whether a deploy fails without a direct connection to the cloud's API. */
  readonly needsApi: boolean;
  readonly machines: readonly WantedMachine[];
  readonly bucket?: WantedBucket;
}

/** Lists the `OwnResource`s of a stack, in its synthesised folder. */
export const OWN_RESOURCES_FILE = 'own-resources.json';

/** A resource that the library has declared. */
export interface OwnResource {
  readonly address: string;
  /** Its construct path within the stack. Empty for a guard. */
  readonly path: string;
}
