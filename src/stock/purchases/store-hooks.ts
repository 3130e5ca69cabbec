// Gives each store its webhook, at `POST /v1/hooks/purchases.STORE`.
//
// A webhook only names receipts to ask about. So a stolen signing secret can't pay an order.
/* oxlint-disable oxc/no-async-await -- these functions run outside of the rules */
import { webhook } from '../../authoring/effects/webhook.ts';
import { t } from '../../authoring/index.ts';
import { KEY_BYTES, keyedHash } from '../../base/keyed-hash.ts';
import { NOTIFIED_MAX } from '../../wire/economy/stores.ts';
import type { Shop } from './purchase-options.ts';
import type { Desk } from './purchase-tables.ts';
import { receipt } from './store-effects.ts';
import { question } from './store-questions.ts';

const takes = { id: t.identifier(32), receipts: t.list(receipt, NOTIFIED_MAX) };

export function storeHooks({ outlets }: Shop): Readonly<Record<never, (desk: Desk) => void>> {
  const hooks = Array.from(outlets).flatMap(([name, { store }]) => {
    if (store.notified === undefined) return [];
    const hook = webhook(
      {
        takes,
        secrets: store.secrets,
        async read(request, means) {
          const receipts = (await store.notified?.(request, means)) ?? [];
          if ('reason' in receipts) return receipts;
          return receipts.length === 0 ? null : { id: digestOf(request.body), receipts };
        },
      },
      (desk: Desk, { receipts }) => {
        for (const each of receipts) question(desk, { store: name, receipt: each });
      },
    );
    return [[name, hook] as const];
  });
  return Object.fromEntries(hooks);
}

/** Only signed bodies get here, so the key needn't be secret. */
function digestOf(body: Uint8Array): string {
  const { high, low } = keyedHash(new Uint8Array(KEY_BYTES), body);
  return `${high}-${low}`;
}
