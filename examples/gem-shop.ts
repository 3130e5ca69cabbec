// A shop that sells a pack of gems through Stripe.
import { feature, holdings, stripeStore, world } from 'bluemarble';
import { purchases } from 'bluemarble/stock';

const goods = holdings.with({ kinds: [], currencies: ['gems'], untradeable: ['gems'] });

export const shop = purchases({
  stores: { stripe: stripeStore({ returnTo: 'https://play.example.com/' }) },
  products: {
    gems_550: { gives: { stacks: { gems: 550 } }, stripe: 'price_123' },
  },
});

export default world({ game: feature('linearizable', { goods }) }, { stock: [shop] });
