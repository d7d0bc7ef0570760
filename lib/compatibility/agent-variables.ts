/** Lets commands run the agents in `cdktf.out/deployed` that take one variable for each value. */

type Variables = Readonly<Record<string, string>>;

/** Returns the members of the input that commands read, from the `environment` of such a manifest entry. */
export function convertToInput({ BROKERS_REQUEST: request, BROKERS_ACCOUNT: account }: Variables): object {
  return { request, account: account === undefined ? undefined : (JSON.parse(account) as unknown) };
}

/** Returns the variables of such an agent. */
export function convertToVariables(environment: Variables, operation: object, stateIds: object): Variables {
  return {
    ...environment,
    BROKERS_OPERATION: JSON.stringify(operation),
    BROKERS_STATE_IDS: JSON.stringify(stateIds),
  };
}
