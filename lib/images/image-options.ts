import { ImageSource } from '../core/model/hosts/image-source';

/**
 * Options of every platform for the images that this package provides.
 *
 * An image is built once and then reused, so all hosts of a cluster run the same bytes. Its name, e.g.
 * `cdktf-brokers/kafka:4.4-2027-01-0123456789ab`, changes only with these options, the product's `version`,
 * or a release of this package that has other build files. The diff shows a new name, and `status` reports
 * hosts whose images differ.
 *
 * A pull gets up to three attempts. If the registry is unreachable, the deploy builds the image on Debian,
 * unless it must be the official one. The programs of `backup`, `exporter` and `monitoring` are then
 * compiled, which takes minutes. The deploy also builds a Debian base image or a program that your mirror
 * does not have. Any other failure, such as an expired login or a rate limit, stops the deploy.
 *
 * Without a registry, the Debian base image is built with `mmdebstrap`, which needs Linux. A deploy that runs
 * as root on a system with `apt` installs it. For another CPU than your computer's, it also needs `arch-test`
 * and QEMU's user-mode emulation.
 */
export interface ImageOptions {
  /**
   * Change this label, e.g. to `2027-01`, to install security updates. The next deploy pulls or rebuilds the
   * package's images, and restarts one host at a time. Official images move to the newest patch release of
   * their series, unless `version` names one. The previous label selects the previous images again.
   * It has no effect on the images that you name in `images`.
   *
   * It does not update the jars of the Java images, or the Go programs of `backup`, `exporter` and
   * `monitoring`. A release of this package does.
   *
   * Images are built once for each label, so use a new one for each update. The Docker engine, the bucket and
   * a registry keep earlier images until you delete them.
   * @default each image stays as it was first built
   */
  readonly imageUpdates?: string;
  /**
   * Whether RabbitMQ, HAProxy and Valkey 9 come from their official images or from Debian's packages. Setting
   * or changing it restarts their hosts, one at a time.
   *
   * If the source of a running cluster cannot provide a new image, the deploy stops before it restarts a
   * host. Switching can change the Erlang series and lower the patch release, and RabbitMQ does not support
   * every such change in a running cluster.
   *
   * Debian's builds have only Debian's patch release, with Debian's own fixes. If `version` names another,
   * RabbitMQ's build fails, and Valkey's build reports the difference. They come from:
   * - Debian testing: RabbitMQ 4.3, HAProxy 3.2 and Valkey 9.1
   * - Debian 13: RabbitMQ 4.0 and HAProxy 3.0
   * - Debian 12: RabbitMQ 3.10
   *
   * Other series of RabbitMQ have no Debian build, and need a registry.
   *
   * When Debian testing moves on to a new series, a build of the previous one fails and names the
   * alternatives. Hosts that run the image are not affected, and can still be replaced.
   * @default 'official' on machines, where a deploy over Debian's builds stops and prints the line to add. On
   * Docker a running cluster keeps its source, and a new one gets Debian's only if no registry is reachable
   */
  readonly imageSource?: ImageSource;
}
