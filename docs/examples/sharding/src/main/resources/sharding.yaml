# Both clusters have a table "orders". Customers with an even ID live in shard0, and those with an odd ID in shard1.
rules:
  - !SHARDING
    tables:
      orders:
        actualDataNodes: shard0.orders, shard1.orders
        databaseStrategy:
          standard:
            shardingColumn: customer_id
            shardingAlgorithmName: by_customer
    shardingAlgorithms:
      by_customer:
        type: INLINE
        props:
          algorithm-expression: shard${customer_id & 1}
