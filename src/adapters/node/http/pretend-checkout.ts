// Serves the page on which a developer pays an order of the pretend store.
//
// Only `dev` opens it, on loopback. Its addresses have a secret, so no other site can press its buttons.
// Orders keep their address, so the port and the secret must be the same after a restart.
import { createHmac } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { listen } from './listen.ts';

const HOST = '127.0.0.1';
const BUTTONS = { pay: 'Pay', cancel: 'Cancel', refund: 'Refund', dispute: 'Dispute', reinstate: 'Win the dispute' };
const HEADERS = {
  'Content-Type': 'text/html; charset=utf-8',
  'Content-Security-Policy': "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'",
  'Cache-Control': 'no-store',
  'Referrer-Policy': 'no-referrer',
};

export type PretendedNews = keyof typeof BUTTONS;

export interface PretendCheckout {
  /** An order's page is at this address, followed by its number. */
  readonly address: string;
  close(): Promise<void>;
}

interface ShownOrder {
  readonly product: string;
  readonly player: number | null;
  readonly state: string;
  readonly reason: string | null;
}

export interface PretendShop {
  readonly port: number;
  /** The world's key, from which the addresses get their secret. */
  readonly key: Uint8Array;
  find(order: number): Promise<ShownOrder | undefined>;
  /** Returns the reason of a refusal, or `undefined` if the world has taken the news. */
  pretend(order: number, news: PretendedNews): Promise<string | undefined>;
}

export async function openPretendCheckout(shop: PretendShop): Promise<PretendCheckout> {
  const path = `/${createHmac('sha256', shop.key).update('pretend store').digest('hex').slice(0, 32)}/`;
  const answer = async ({ url = '', method }: IncomingMessage, response: ServerResponse): Promise<void> => {
    const [, order, news] = (url.startsWith(path) && /^(\d{1,15})(?:\?(\w+))?$/.exec(url.slice(path.length))) || [];
    if (order === undefined) return void response.writeHead(404).end('No such order.');
    if (method !== 'POST' || !isNews(news)) {
      const found = await shop.find(Number(order)).catch(() => undefined);
      return void response.writeHead(200, HEADERS).end(pageOf(order, describe(found)));
    }
    const refusal = await shop.pretend(Number(order), news).catch(() => 'unavailable');
    const said = refusal === undefined ? `${BUTTONS[news]}: sent to your game.` : `Refused: ${plain(refusal)}.`;
    response
      .writeHead(refusal === undefined ? 200 : 409, HEADERS)
      .end(pageOf(order, `${said} <a href="${order}">Show the order</a>`));
  };
  const server = createServer((request, response) => void answer(request, response));
  const port = await listen(server, { host: HOST, port: shop.port, setting: '--port' });
  return {
    address: `http://${HOST}:${port}${path}`,
    close() {
      server.closeAllConnections();
      return server[Symbol.asyncDispose]();
    },
  };
}

function isNews(word: string | undefined): word is PretendedNews {
  return word !== undefined && Object.hasOwn(BUTTONS, word);
}

function describe(found: ShownOrder | undefined): string {
  if (found === undefined) return "The world doesn't show this order.";
  const { product, player, state, reason } = found;
  return `${plain(product)} for player ${player ?? '?'}: ${plain(state)}${reason === null ? '' : ` (${plain(reason)})`}`;
}

function plain(word: string): string {
  return word.replaceAll(/[^\w.-]/g, '');
}

function pageOf(order: string, said: string): string {
  const buttons = Object.entries(BUTTONS).map(([news, label]) => `<button formaction="?${news}">${label}</button>`);
  return `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width">
<title>Pretend store</title>
<style>
  html { color-scheme: light dark; font: 1rem/1.5 system-ui }
  main { max-width: 34rem; margin: 3rem auto; padding: 0 1rem }
  button { font: inherit; margin: 0 0.25rem 0.5rem 0; padding: 0.4rem 0.9rem }
</style>
<main>
  <h1>Pretend store: order ${order}</h1>
  <p>No money moves here. Set the store's secrets to use the real one.</p>
  <form method="post">${buttons.join(' ')}</form>
  <p role="status">${said}</p>
</main>
</html>`;
}
