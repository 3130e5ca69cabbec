extends RefCounted
## The base of a part of the vectors' game. It lives as long as one client.
##
## A method such as [code]_do_log_in(command)[/code] carries out the action [code]logIn[/code].

const Words := preload("words.gd")

var _client: BlueMarbleClient
var _events: Array[Dictionary]
## What the game keeps through a restart.
var _kept: Dictionary


func attach(client: BlueMarbleClient, events: Array[Dictionary], kept: Dictionary) -> void:
	_client = client
	_events = events
	_kept = kept
	_listen()


## Adds this part's fields to the report after a step.
func describe(_report: Dictionary) -> void:
	pass


## Connects to the client's signals.
func _listen() -> void:
	pass


func _settle(label: String, outcome: BlueMarbleOutcome) -> void:
	_events.append(Words.outcome(outcome).merged({"settle": label}))


func _call(command: Dictionary) -> BlueMarbleOutcome:
	var options := BlueMarbleCallOptions.new()
	options.region = Words.text(command, "region")
	options.ms_old = BlueMarbleJson.as_int(command.get("msOld"), -1)
	if command.has("ack"):
		var ack: int = Words.value_of(BlueMarbleCall.Ack, Words.text(command, "ack"))
		options.ack = ack as BlueMarbleCall.Ack
	return await _client.call_world(Words.text(command, "call"), command.get("args"), options)


## Calls a method of typed.gd. It loads only now, so that other steps need no generated code.
func _typed(method: StringName, argument: Variant) -> Variant:
	var script: GDScript = load("res://tests/vectors/typed.gd")
	var typed: RefCounted = script.new(_client)
	return typed.call(method, argument)
