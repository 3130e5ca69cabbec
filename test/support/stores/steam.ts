// Stands in for Steam's Web API for microtransactions, with its sandbox.
//
// Methods, fields and codes follow "ISteamMicroTxn Interface". It doesn't say which code an unknown or a repeated order
// gets. We assume 3, "Invalid parameter".
import { type Reply, type Request, serve, type Venue } from './stand-in.ts';

export const APP_ID = 480;
const KEY = 'MADE0UP0KEY0OF0THE0PUBLISHER0000';
const METHOD = /^(GET|POST) \/ISteamMicroTxn(Sandbox)?\/(\w+\/v\d)\/$/;

interface Order {
  readonly orderid: string;
  readonly transid: string;
  readonly steamid: string;
  readonly currency: string;
  readonly items: { itemid: number; qty: number; amount: number; vat: number; itemstatus: string }[];
  readonly shown: readonly (string | null)[];
  readonly isSandbox: boolean;
  status: string;
  time: string;
  charges: number;
}

const ok = (params: object): Reply => [200, { response: { result: 'OK', params } }];
const failure = (errorcode: number): Reply => [200, { response: { result: 'Failure', error: { errorcode } } }];

export async function openSteam(t: Venue) {
  const orders = new Map<string, Order>();
  const state = { orders, wallet: 'USD', isPlaying: true, reportMax: Infinity };
  const set = (orderid: string, status: string, atMs = Date.now()): void => {
    const order = orders.get(orderid);
    if (order === undefined) throw new Error(`Steam has no order ${orderid}`);
    Object.assign(order, { status, time: new Date(atMs).toISOString().replace(/\.\d+/, '') });
    for (const item of order.items) item.itemstatus = status === 'PartialRefund' ? 'Refunded' : status;
  };
  const begin = (values: URLSearchParams, isSandbox: boolean): Reply => {
    const [orderid = '', steamid = '', currency = ''] = ['orderid', 'steamid', 'currency'].map(
      (name) => values.get(name) ?? '',
    );
    const [itemid = 0, qty = 0, amount = 0] = ['itemid', 'qty', 'amount'].map((name) =>
      Number(values.get(`${name}[0]`)),
    );
    const shown = [values.get('language'), values.get('description[0]')];
    const isWhole = values.get('itemcount') === '1' && qty > 0 && amount > 0 && !shown.includes(null);
    if (!state.isPlaying) return failure(7);
    if (orders.has(orderid) || !isWhole || (currency === 'JPY' && amount % 100 !== 0)) return failure(3);
    const vat = currency === 'EUR' ? Math.round(amount / 6) : 0;
    const items = [{ itemid, qty, amount: amount - vat, vat, itemstatus: '' }];
    const transid = String(1_234_567_890_123_456_789n + BigInt(orders.size));
    orders.set(orderid, {
      orderid,
      transid,
      steamid,
      currency,
      items,
      shown,
      isSandbox,
      status: '',
      time: '',
      charges: 0,
    });
    set(orderid, 'Init');
    return ok({ orderid, transid });
  };
  const finalize = (order: Order): Reply => {
    if (order.status !== 'Approved') return failure(order.status === 'Init' ? 5 : 6);
    order.charges += 1;
    set(order.orderid, 'Succeeded');
    return ok({ orderid: order.orderid, transid: order.transid });
  };
  const answer = ({ method, path, headers, values }: Request): Reply => {
    const [, verb, sandbox, name] = METHOD.exec(`${method} ${path}`) ?? [];
    if (headers['x-webapi-key'] !== KEY || values.get('appid') !== String(APP_ID)) return [403];
    const all = [...orders.values()].filter(({ isSandbox }) => isSandbox === (sandbox !== undefined));
    const order = all.find(({ orderid }) => orderid === values.get('orderid'));
    switch (`${verb} ${name}`) {
      case 'GET GetUserInfo/v2':
        return state.isPlaying ? ok({ currency: state.wallet, status: 'Active' }) : failure(7);
      case 'POST InitTxn/v3':
        return begin(values, sandbox !== undefined);
      case 'GET QueryTxn/v3':
        return order === undefined ? failure(3) : ok(order);
      case 'POST FinalizeTxn/v2':
        return order === undefined ? failure(3) : finalize(order);
      case 'GET GetReport/v5':
        return report(all, values, state.reportMax);
      default:
        return [404];
    }
  };
  return Object.assign(state, await serve(t, answer), { secrets: { STEAM_KEY: KEY }, set });
}

function report(all: readonly Order[], values: URLSearchParams, max: number): Reply {
  const from = values.get('time') ?? '';
  if (!/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(from)) return failure(3);
  const orders = all
    .filter(({ time }) => time >= from)
    .sort((a, b) => a.time.localeCompare(b.time))
    .slice(0, Math.min(max, Number(values.get('maxresults') ?? 1_000)));
  return ok({ count: orders.length, ...(orders.length > 0 && { orders }) });
}
