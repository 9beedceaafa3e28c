databaseChangeLog:
  - changeSet:
      id: tables
      author: halcyon
      changes:
        - createTable:
            tableName: customer
            remarks: who buys
            columns:
              - column: { name: id, type: bigint, autoIncrement: true, constraints: { primaryKey: true } }
              - column: { name: email, type: varchar(80), constraints: { nullable: false, unique: true } }
              - column: { name: active, type: boolean, defaultValueBoolean: true }
        - createTable:
            tableName: purchase
            columns:
              - column: { name: id, type: uuid, constraints: { primaryKey: true } }
              - column: { name: customer_id, type: bigint, constraints: { nullable: false } }
              - column: { name: total, type: 'decimal(10, 2)' }
              - column: { name: made, type: timestamp with time zone, defaultValueComputed: now() }
        - addForeignKeyConstraint:
            constraintName: purchase_customer
            baseTableName: purchase
            baseColumnNames: customer_id
            referencedTableName: customer
            referencedColumnNames: id
            onDelete: CASCADE
        - createIndex:
            indexName: purchase_made
            tableName: purchase
            columns:
              - column: { name: made, descending: true }
  - changeSet:
      id: changes
      author: halcyon
      changes:
        - addColumn:
            tableName: customer
            columns:
              - column: { name: name, type: varchar(40), defaultValue: none }
        - insert:
            tableName: customer
            columns:
              - column: { name: email, value: ada@example.org }
        - modifyDataType: { tableName: customer, columnName: name, newDataType: varchar(100) }
        - renameColumn: { tableName: customer, oldColumnName: active, newColumnName: enabled, columnDataType: boolean }
        - createSequence: { sequenceName: invoice, startValue: 100 }
      rollback:
        - delete: { tableName: customer }
        - dropSequence: { sequenceName: invoice }
        - dropColumn: { tableName: customer, columnName: name }
        - renameColumn: { tableName: customer, oldColumnName: enabled, newColumnName: active, columnDataType: boolean }
