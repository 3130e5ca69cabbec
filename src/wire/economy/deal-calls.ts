// Names the stock calls that pass goods between players. A studio's `.trading` rule gets these names.

export type DealCall =
  | `trade.${'give' | 'offer' | 'accept'}`
  | `mail.${'send' | 'take'}`
  | `auctions.${'bid' | 'ended'}`
  | `guilds.${'deposit' | 'withdraw'}`
  | `land.${'give' | 'buy'}`
  | 'stash.send';
