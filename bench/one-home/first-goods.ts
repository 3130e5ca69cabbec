/** About what a bot of quest owns after a quarter of an hour. A fuller bag makes each live query cost more. */
export const FIRST_GOODS = {
  gold: 200,
  items: ['dagger', 'sword', 'axe', 'tunic', 'leather', 'mail', 'amulet', 'flask', 'flask', 'flask', 'pelt', 'pelt'],
};
