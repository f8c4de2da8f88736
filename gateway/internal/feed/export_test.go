package feed

var InTurn = (*Feed).inTurn
