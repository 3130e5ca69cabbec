// Mistakes in a client's program, each with what the compiler says. `npm run mistakes` writes the lines with //!.
import { connect } from 'bluemarble/client';
import type world from '../../support/auction-world.ts';
import type chosen from '../../support/own-chat-world.ts';

const me = await connect<typeof world>('ws://127.0.0.1:7408').enter({ name: 'ann', password: 'long enough' });

// There is no such call.
await me.auction.bit({ lot: 1, gold: 5 });
//! Property 'bit' does not exist on type '{ readonly outbid: Pushed<{ lot: number; gold: number; }>; readonly sold: Pushed<{ lot: number; gold: number; }>; readonly open: (args: { title: string; }) => Pending<Readonly<{ lot: number; title: string; seller: number; gold: number; bidder: number | null; endsAt: number; }>, "too-many-lots">; readonly bid: ...; r...'.

// An argument has another type.
await me.auction.bid({ lot: 1, gold: '5' });
//! Type 'string' is not assignable to type 'number'.

// An argument is missing.
await me.auction.bid({ lot: 1 });
//! Property 'gold' is missing in type '{ lot: number; }' but required in type '{ lot: number; gold: number; }'.

const bid = await me.auction.bid({ lot: 1, gold: 5 });
// The value is used before anybody has looked how the call ended.
console.log(bid.value);
//! Property 'value' does not exist on type 'Outcome<Readonly<{ lot: number; title: string; seller: number; gold: number; bidder: number | null; endsAt: number; }>, "no-such-lot" | "not-enough-gold" | "not-open" | "too-low" | "your-own">'.
//!   Property 'value' does not exist on type '{ readonly kind: "rejected"; readonly reason: "no-such-lot" | "not-enough-gold" | "not-open" | "too-low" | "your-own"; readonly detail?: string; readonly field?: string; readonly order?: number; readonly epoch?: number; }'.

// The call never refuses for this reason.
if (bid.kind === 'rejected' && bid.reason === 'to-low') console.log('too low');
//! This comparison appears to be unintentional because the types '"no-such-lot" | "not-enough-gold" | "not-open" | "too-low" | "your-own"' and '"to-low"' have no overlap.

// A push is handled that there is not.
me.auction.outbit.on(() => {});
//! Property 'outbit' does not exist on type '{ readonly outbid: Pushed<{ lot: number; gold: number; }>; readonly sold: Pushed<{ lot: number; gold: number; }>; readonly open: (args: { title: string; }) => Pending<Readonly<{ lot: number; title: string; seller: number; gold: number; bidder: number | null; endsAt: number; }>, "too-many-lots">; readonly bid: ...; r...'. Did you mean 'outbid'?

const mia = await connect<typeof chosen>().enter();

// The world doesn't list this stock feature.
await mia.guilds.leave();
//! Property 'guilds' does not exist on type 'Player<World<{ chat: Feature<"linearizable", { lines: Table<{ line: number; words: string; }, "line", never, never, "auto:line">; said: Push<{ words: string; }>; }, None & { say: Call<..., Readonly<...>>; }, None & ..., unknown>; }, "mail">>'.

// The world has its own chat, and these are the arguments of the stock one.
await mia.chat.say({ channel: 'world', text: 'hello' });
//! Object literal may only specify known properties, and 'channel' does not exist in type '{ words: string; }'.
