// Pushes of the stock world that are sent under another name than they are heard by.

/** The first two are of the first release; the registrar, in the log of guilds, sends the last. */
export const shortPushes: Readonly<Record<string, string>> = {
  'chat.said': 'chat',
  'crafting.changed': 'crafting',
  'guilds.decided': 'roster.decided',
};
