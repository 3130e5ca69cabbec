// The example valley, with a call that says where rules see the caller. A test of the C# client plays it.
import { feature, reject, world } from 'bluemarble';
import { hunt, maps } from '../../examples/valley.ts';

const survey = feature('regional', { maps }).commands({
  where: ({ standsAt }) => standsAt ?? reject('nowhere'),
});

export default world({ hunt, survey }, { stock: [] });
