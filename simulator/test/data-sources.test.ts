import { READERS } from '../lib/provider/data-sources';
import { bindingsSchema } from '../lib/provider/schema';

it('has a schema for each simulated data source, because Terraform rejects one without', () => {
  expect([...bindingsSchema().dataSources.keys()].sort()).toEqual(Object.keys(READERS).sort());
});
