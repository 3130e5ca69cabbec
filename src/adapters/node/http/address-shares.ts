// Keeps one public address from taking all of a server's connections.
//
// `players.ts` counts links with it, and `console-server.ts` connections and requests. `player-address.ts` gives the
// address, which is `undefined` for a proxy, this machine and private networks. Those have no share.

export class AddressShares {
  readonly #max: number;
  readonly #share: number;
  readonly #counts = new Map<string, number>();
  #total = 0;

  /** The server takes `max` in all. Once half of them are taken, an address gets another only below its `share`. */
  constructor(max: number, share: number) {
    this.#max = max;
    this.#share = share;
  }

  /** Pass `total` if others count against the same maximum. */
  isGreedy(address: string | undefined, total: number = this.#total): boolean {
    return address !== undefined && 2 * total >= this.#max && (this.#counts.get(address) ?? 0) >= this.#share;
  }

  count(address: string | undefined, more: 1 | -1): void {
    this.#total += more;
    if (address === undefined) return;
    const count = (this.#counts.get(address) ?? 0) + more;
    if (count > 0) this.#counts.set(address, count);
    else this.#counts.delete(address);
  }

  /** Counts a connection or a response until it closes. Returns `false`, and counts nothing, if its address is greedy. */
  admit(address: string | undefined, open: { once(event: 'close', closed: () => void): unknown }): boolean {
    if (this.isGreedy(address)) return false;
    this.count(address, 1);
    open.once('close', () => this.count(address, -1));
    return true;
  }
}
