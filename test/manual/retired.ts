// The manual's world file that removes a stock feature, so that the compiler reads it.
import { feature, t, table, world } from 'bluemarble';
import { chat, mail } from 'bluemarble/stock';

const shop = feature('linearizable', { wares: table({ ware: t.id }) });

export default world({ shop }, { stock: [chat, mail] });
export const retired = ['auctions'];
