import { ContainerService } from './container-service';

const RENEW_MILLISECONDS = 20_000;
const LIMIT_SECONDS = 15;

/** The part of a service that takes the note. */
export type NotingService = Pick<ContainerService, 'engine' | 'container' | 'declared'>;

/**
 * Runs `work`, and meanwhile keeps telling monitoring that the group is being changed on purpose.
 * The note ends by itself, so a killed process leaves no silence behind.
 */
export async function whileAtWork<Result>(
  hosts: readonly { readonly services: readonly NotingService[] }[],
  work: () => Promise<Result>,
): Promise<Result> {
  // One host that takes the note is enough, and any may be away.
  const note = (): Promise<unknown> =>
    Promise.allSettled(
      hosts
        .flatMap(({ services }) => services)
        .flatMap(({ engine, container, declared: { operations } }) =>
          operations.atWork
            ? [engine.exec(container, operations.atWork, { limitSeconds: LIMIT_SECONDS })]
            : [],
        ),
    );
  await note();
  const timer = setInterval(() => void note(), RENEW_MILLISECONDS);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    await note();
  }
}
