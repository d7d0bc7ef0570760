import { EnvironmentStack } from 'cdktf-brokers/environments';

/** Clusters of several regions with links between them. The package builds them from `sites` of an environment. */
export class ProdSitesStack extends EnvironmentStack {}
