// Pays gold for a voucher that an outside service knows. Tests of effects use it with `openVouchers`.
import { effect, feature, holdings, reject, t, table, takes, world } from 'bluemarble';

const GOLD = 100;
const voucher = { player: t.player, token: t.identifier(64) };
const secrets = ['VOUCHERS_URL'] as const;

async function ask(method: string, address: string, signal: AbortSignal): Promise<boolean> {
  const response = await fetch(address, { method, signal });
  if (response.status >= 500) throw new Error('the service failed', { cause: response });
  return response.ok;
}

const verify = effect({ takes: voucher, refuses: ['unknown'], secrets }, async ({ token }, means) =>
  (await ask('GET', `${means.secrets.VOUCHERS_URL}/${token}`, means.signal)) ? undefined : reject('unknown'),
);
const consume = effect({ takes: voucher, secrets }, async ({ token }, means) => {
  await ask('POST', `${means.secrets.VOUCHERS_URL}/${token}`, means.signal);
});
const parts = { holdings, verify, consume, paid: table({ token: voucher.token.key, repeats: t.int.default(0) }) };

export const shop = feature('linearizable', parts)
  .commands({
    redeem: takes({ token: voucher.token }, ({ verify, player }, { token }) => verify.start({ player, token })),
  })
  .commandsBy('operator', { deliver: takes(voucher, ({ verify }, given) => verify.start(given)) })
  .finished('verify', ({ paid, holdings, consume }, outcome, { player, token }) => {
    if (outcome.kind !== 'done') return;
    const known = paid.get(token);
    if (known) return void paid.update(token, { repeats: known.repeats + 1 });
    if (holdings.earn(player, GOLD)) return;
    paid.insert({ token });
    consume.start({ player, token });
  })
  .queriesBy('operator', { voucher: takes({ token: voucher.token }, ({ paid }, { token }) => paid.get(token)) });

export default world({ shop });
