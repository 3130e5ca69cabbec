// Lists the stock pushes whose name on the wire differs from the name that clients listen for.

/** The first two are of the first release; the registrar, in the log of guilds, sends the last. */
export const shortPushes: Readonly<Record<string, string>> = {
  'chat.said': 'chat',
  'crafting.changed': 'crafting',
  'guilds.decided': 'roster.decided',
};
