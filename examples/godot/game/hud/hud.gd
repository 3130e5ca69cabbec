class_name Hud
extends CanvasLayer
## Shows the player's goods, the shop, notices, and the state of the connection.

const BUY_SENTENCES := {
	GameWorld.Glade.BuyRefusal.NOT_ENOUGH_GOLD: "You need more gold. Slimes have some.",
	GameWorld.Glade.BuyRefusal.ALREADY_ARMED: "You already have a sword.",
	GameWorld.Glade.BuyRefusal.NO_STALL_NEAR: "Step up to the stall.",
}

@onready var _goods: Label = %Goods
@onready var _shop: Control = %Shop
@onready var _potion: Button = %Potion
@onready var _sword: Button = %Sword
@onready var _notice: Label = %Notice
@onready var _notice_timer: Timer = %NoticeTimer
@onready var _offline: Control = %Offline
@onready var _log_out: Button = %LogOut


func _ready() -> void:
	# A guest who logged out would lose their hero.
	_log_out.visible = not Net.account.is_guest
	# Both watches end with this node.
	Net.world.holdings.watch_mine(self).changed.connect(_show_goods)
	Net.world.shop.watch_prices(self).changed.connect(_show_prices)


func _process(_delta: float) -> void:
	_offline.visible = Net.state == BlueMarbleClient.State.CONNECTING
	_shop.visible = Net.position.figures().any(_is_near_stall)


## Shows a sentence for a few seconds.
func say(sentence: String) -> void:
	_notice.text = sentence
	_notice_timer.start()


## This only opens the panel. The world checks the distance again when the player buys.
func _is_near_stall(figure: BlueMarbleFigure) -> bool:
	return figure.table == "glade.stalls" and figure.point.distance_to(Net.position.point) < 2.5


func _show_goods(mine: GameWorld.Holdings.MineValue) -> void:
	var potions := 0
	for stack in mine.stacks:
		if stack.kind == "potion":
			potions = stack.count
	_goods.text = "Gold: %d    Potions: %d" % [mine.gold, potions]


func _show_prices(prices: GameWorld.Shop.PricesValue) -> void:
	_potion.text = "Potion for %d gold" % prices.potion
	_sword.text = "Sword for %d gold" % prices.sword


func _on_potion_pressed() -> void:
	_buy(GameWorld.Glade.BuyWare.POTION)


func _on_sword_pressed() -> void:
	_buy(GameWorld.Glade.BuyWare.SWORD)


## The purchase happens once, even if the connection breaks in between.
func _buy(ware: GameWorld.Glade.BuyWare) -> void:
	var bought := await Net.world.glade.buy(ware)
	say("Thank you!" if bought.is_done else Net.why_not(bought, bought.refusal, BUY_SENTENCES))


func _on_log_out_pressed() -> void:
	Net.log_out()
